/** Routed hosts that end with a test, and members on them. */
import { randomBytes } from 'node:crypto';
import { vi, type TestContext } from 'vitest';
import type { JoinClusterOptions } from '../../src/entries/hearsay.ts';
import { skipWithout } from '../support/required-tool.ts';
import { MemberProcess } from './member-process.ts';
import { canCreateNamespaces } from './namespace.ts';
import { ipOf, RoutedHosts } from './routed-hosts.ts';

export { ipOf };

export const PORT = 7946;

/** Far above what a busy machine needs. Below the limit of a test, so that the cause is shown. */
const WAIT_MS_MAX = 90_000;

/** Repeats a function with assertions until it does not throw. */
export async function eventually<T>(check: () => T | Promise<T>): Promise<T> {
  return vi.waitFor(check, { timeout: WAIT_MS_MAX, interval: 200 });
}

/** Skips the test without root, the tools for namespaces, or one of the other tools. */
export function skipWithoutNamespaces(context: TestContext, ...others: string[]): void {
  for (const tool of ['ip', 'nft', 'nsenter', ...others]) skipWithout(context, tool);
  skipWithout(context, 'unshare --net (as root)', canCreateNamespaces);
}

export class KernelLab extends RoutedHosts {
  readonly #members: MemberProcess[] = [];
  readonly #secret = randomBytes(32).toString('base64');

  /** Creates a lab that ends with the test. Skips the test without root or the tools. */
  static async open(context: TestContext, hostCount: number): Promise<KernelLab> {
    skipWithoutNamespaces(context);
    const lab = new KernelLab(hostCount);
    context.onTestFinished(async () => lab.close());
    await lab.connect();
    return lab;
  }

  /** Starts the encrypted member `n1` on host 1, and so on. Resolves when it has joined `n1`. */
  async start(host: number, options: Partial<JoinClusterOptions> = {}): Promise<MemberProcess> {
    const member = new MemberProcess(this.host(host), {
      name: `n${host}`,
      bind: `${ipOf(host)}:${PORT}`,
      seeds: host === 1 ? [] : [`${ipOf(1)}:${PORT}`],
      secret: this.#secret,
      joinTimeoutMs: WAIT_MS_MAX,
      ...options,
    });
    this.#members.push(member);
    await member.run(() => {});
    return member;
  }

  /** Starts a member on each host. Resolves when each lists all. */
  async startAll(
    optionsOf: (host: number) => Partial<JoinClusterOptions> = () => ({}),
  ): Promise<MemberProcess[]> {
    const start = async (host: number) => this.start(host, optionsOf(host));
    const first = await start(1);
    const others = await Promise.all(
      Array.from({ length: this.hostCount - 1 }, async (_, i) => start(i + 2)),
    );
    const members = [first, ...others];
    for (const member of members) {
      await eventually(async () => {
        const size = await member.run(({ cluster }) => cluster.members.size);
        if (size !== members.length) throw new Error(`${member.name} lists ${size} members`);
      });
    }
    return members;
  }

  override async close(): Promise<void> {
    await Promise.all(this.#members.map(async (member) => member.kill()));
    await super.close();
  }
}

/** Reads from the files of `examples/app` what their platform would do with them. */
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';

export interface Workload {
  readonly replicas: number;
  /** Name that has the addresses of all containers, from their creation to their end. */
  readonly dnsName: string;
  readonly env: Readonly<Record<string, string>>;
  readonly port: number;
  /** Path that answers when the container is ready. */
  readonly readyPath: string;
}

/** Arguments of Node.js in the image. */
export function imageArgs(): string[] {
  const [command, ...args] = JSON.parse(/^CMD (.*)/m.exec(read('Dockerfile'))![1]!) as string[];
  if (command !== 'node') throw new Error(`the image runs ${command}`);
  return args;
}

interface ComposeService {
  readonly environment: Readonly<Record<string, string>>;
  readonly ports: readonly string[];
  readonly deploy: { readonly replicas: number };
}

/** @param shell variables of the shell that runs `docker compose` */
export function composeWorkload(shell: Readonly<Record<string, string>>): Workload {
  const { services } = parse(read('compose.yaml')) as { services: Record<string, ComposeService> };
  const [dnsName, { environment, ports, deploy }] = Object.entries(services)[0]!;
  const env = Object.entries(environment).map(([name, value]) => [
    name,
    value.replace(/\$\{(\w+).*?\}/, (_, variable: string) => shell[variable] ?? ''),
  ]);
  const port = Number(ports[0]);
  return { replicas: deploy.replicas, dnsName, env: Object.fromEntries(env), port, readyPath: '/' };
}

function read(file: string): string {
  return readFileSync(`examples/app/${file}`, 'utf8');
}

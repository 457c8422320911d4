import { setTimeout as wait } from 'node:timers/promises';
import { UsageError } from '../../core/index.ts';
import type { DemoNode } from './demo-cluster.ts';
import type { DemoScript } from './demo-script.ts';
import type { DemoTexts } from './english.ts';

export type DemoAction = 'kill' | 'restart' | 'partition' | 'heal';

/** Nodes of the demo, for the dashboard. */
export interface DemoState {
  readonly nodes: readonly Pick<DemoNode, 'name' | 'state'>[];
  /** Names on one side of the partition. Empty without one. */
  readonly separated: readonly string[];
}

/** Lets a person control the nodes of the demo. The first action ends the script. */
export class DemoControls {
  readonly #script: DemoScript;
  readonly #texts: DemoTexts['event'];

  constructor(script: DemoScript, texts: DemoTexts['event']) {
    this.#script = script;
    this.#texts = texts;
  }

  /** Waits for a node that is starting. Resolves to undefined if all are stopped. */
  async findRunning(): Promise<DemoNode | undefined> {
    const { cluster } = this.#script;
    while (cluster.running.length === 0 && cluster.nodes.some(({ state }) => state === 'starting'))
      await wait(POLL_MS);
    return cluster.running[0];
  }

  get state(): DemoState {
    const { nodes, separated } = this.#script.cluster;
    return {
      nodes: nodes.map(({ name, state }) => ({ name, state })),
      separated: separated.map(({ name }) => name),
    };
  }

  /** @throws UsageError BAD_OPTION for an unknown node */
  async run(action: DemoAction, name?: string): Promise<void> {
    const { cluster } = this.#script;
    await this.#script.takeOver();
    switch (action) {
      case 'kill':
        return this.#kill(this.#nodeOf(name));
      case 'restart':
        return this.#restart(this.#nodeOf(name));
      case 'partition': {
        const half = cluster.nodes.slice(0, Math.ceil(cluster.nodes.length / 2));
        const names = (nodes: readonly DemoNode[]) => nodes.map((node) => node.name);
        const others = cluster.nodes.slice(half.length);
        this.#script.report(this.#texts.cut(names(half), names(others)));
        return cluster.partition(half);
      }
      case 'heal':
        this.#script.report(this.#texts.healed);
        return cluster.heal();
    }
  }

  async #kill(node: DemoNode): Promise<void> {
    // The others list a node as alive before its start has ended here.
    while (node.state === 'starting') await wait(POLL_MS);
    if (node.state !== 'up') return;
    this.#script.cluster.kill(node);
    this.#script.report(this.#texts.killed(node.name));
  }

  async #restart(node: DemoNode): Promise<void> {
    if (node.state !== 'down') return;
    this.#script.report(this.#texts.restarted(node.name));
    await this.#script.cluster.restart(node);
  }

  #nodeOf(name: string | undefined): DemoNode {
    const node = this.#script.cluster.nodes.find((known) => known.name === name);
    if (node !== undefined) return node;
    throw new UsageError('BAD_OPTION', `node: the demo has no node "${name ?? ''}"`);
  }
}

const POLL_MS = 50;

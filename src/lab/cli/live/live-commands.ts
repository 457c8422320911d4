import type { HearsayClient } from '../../../agent/client/hearsay-client.ts';
import {
  entriesToFill,
  eventOf,
  largeEntryOf,
  entryOf,
  TOPIC,
} from '../../scenario/command-arguments.ts';
import type { LiveNode } from './live-node.ts';

/** Runs a command of a scenario at a real agent. The arguments are those of the simulator. */
export async function runCommand(node: LiveNode, command: string, argument: string): Promise<void> {
  const { client } = node;
  if (client === undefined || node.isPaused) return;
  if (command === 'leave') return node.leave();
  await COMMANDS[command]?.(client, argument);
}

type Command = (client: HearsayClient, argument: string) => Promise<unknown>;

const COMMANDS: Readonly<Record<string, Command>> = {
  join: async (client, seed) => client.join([seed]),
  evict: async (client, name) => client.evict(name),
  update: async (client, text) => client.setTags({ text }),
  set: async (client, text) => client.set('state', ...entryOf(text)),
  'set-large': async (client, text) => client.set('state', ...largeEntryOf(text)),
  delete: async (client, key) => client.delete('state', key),
  fill: async (client, text) => fill(client, 'state', text),
  'map-set': async (client, text) => client.set('map', ...entryOf(text)),
  'map-set-large': async (client, text) => client.set('map', ...largeEntryOf(text)),
  'map-delete': async (client, key) => client.delete('map', key),
  'map-fill': async (client, text) => fill(client, 'map', text),
  async query(client, deadline) {
    for await (const _ of client.query({ name: TOPIC, timeoutMs: Number(deadline || 5000) }));
  },
  publish: async (client, text) => publish(client, text),
  async 'publish-many'(client, count) {
    for (let i = 0; i < Number(count || 1); i++) await publish(client, `=${i}`);
  },
};

async function fill(client: HearsayClient, scope: 'state' | 'map', text: string): Promise<void> {
  for (const [key, bytes] of entriesToFill(text)) await client.set(scope, key, bytes);
}

async function publish(client: HearsayClient, text: string): Promise<void> {
  const [key, body] = eventOf(text);
  const base64 = Buffer.from(body).toString('base64');
  await client.publish(TOPIC, { base64, ...(key !== '' && { key }) });
}

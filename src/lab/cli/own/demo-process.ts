/** One real process of `hearsay demo --design`. It has a UDP socket, and obeys its parent. */
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { performance } from 'node:perf_hooks';
import { setTimeout } from 'node:timers';
import { Xoshiro128 } from '../../../core/index.ts';
import { MESSAGE_BYTES_MAX, OwnNode } from '../../own/own-node.ts';
import type { OwnConfig } from '../../own/own-config.ts';
import type { Change } from '../../own/views.ts';
import { loadFile } from './load-file.ts';

export type Order =
  | {
      readonly type: 'start';
      readonly config: OwnConfig;
      readonly nowMs: number;
      readonly loss: number;
    }
  /** The ports of the nodes that this one can reach. */
  | { readonly type: 'ports'; readonly ports: ReadonlyMap<string, number> }
  | { readonly type: 'write'; readonly key: string; readonly value: string };

export type Notice =
  | Change
  | { readonly type: 'listening'; readonly port: number }
  | { readonly type: 'failed'; readonly text: string };

const HOST = '127.0.0.1';

process.removeAllListeners('warning');
process.on('disconnect', () => process.exit());
process.on('uncaughtException', ({ message }) => notify({ type: 'failed', text: message }));

const file = await loadFile(process.argv[2]!);
// macOS sends no packet that is larger than this buffer.
const socket = createSocket({ type: 'udp4', sendBufferSize: 4 * MESSAGE_BYTES_MAX });
const random = new Xoshiro128(randomInt(2 ** 32), 'demo');
/** They run when the handler has returned, so nothing that they use is blamed on the file. */
const effects: (() => void)[] = [];
let ports: ReadonlyMap<string, number> = new Map();
let node: OwnNode | undefined;
let [originMs, nowMs] = [0, 0];

process.on('message', (order: Order) => {
  if (order.type === 'ports') ports = order.ports;
  if (order.type === 'write') handle(() => node!.write(order.key, order.value));
  if (order.type !== 'start') return;
  originMs = performance.now() - order.nowMs;
  node = new OwnNode(file, order.config, {
    now: () => nowMs,
    random: () => random,
    send(index, { json }) {
      const to = order.config.roster.names[index]!;
      if (!ports.has(to) || random.float() < order.loss) return;
      effects.push(() => socket.send(json, ports.get(to), HOST, () => {}));
    },
    after: (delayMs, run) =>
      effects.push(() => setTimeout(handle, Math.min(delayMs, 2 ** 31 - 1), () => node!.run(run))),
    report: (change) => effects.push(() => notify(change)),
  });
  handle(() => node!.start());
});

socket.on('message', (bytes, sender) => {
  if (sender.address !== HOST) return; // At another address, any user can take a node's port.
  const [from] = [...ports].find(([, port]) => port === sender.port) ?? [];
  if (from !== undefined) handle(() => node?.receive({ from, json: bytes.toString() }));
});
socket.bind(0, HOST, () => notify({ type: 'listening', port: socket.address().port }));

function handle(handler: () => void): void {
  nowMs = Math.round(performance.now() - originMs);
  handler();
  for (const effect of effects.splice(0)) effect();
}

function notify(notice: Notice): void {
  process.send!(notice, () => {});
}

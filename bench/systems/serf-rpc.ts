import { pack } from '../../src/systems/serf/live/msgpack.ts';
import { TcpExchange } from '../../src/systems/observe/tcp-exchange.ts';
import { ByteWriter } from '../../src/core/index.ts';

/** Tells a Serf agent through its RPC port to join a cluster. Resolves when it has answered. */
export async function requestJoin(rpcPort: number, seed: string): Promise<void> {
  const exchange = await TcpExchange.open({ host: '127.0.0.1', port: rpcPort }, 60_000);
  const request = new ByteWriter();
  pack({ Command: 'handshake', Seq: 0 }, request);
  pack({ Version: 1 }, request);
  pack({ Command: 'join', Seq: 1 }, request);
  pack({ Existing: [seed], Replay: false }, request);
  exchange.write(request.copy());
  let answer = '';
  while (!answer.includes('Num')) answer += (await exchange.readSome())?.toString('latin1');
  exchange.close();
}

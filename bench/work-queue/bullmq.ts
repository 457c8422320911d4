/**
 * BullMQ through ioredis, with default options except that it removes completed jobs.
 *
 * One `QueueEvents` listener gets all results. `job.waitUntilFinished` would cost another Redis
 * command per job, and fails if the job has already been removed.
 */
import { Queue, QueueEvents, Worker } from 'bullmq';
import type { Call, Client, ClientOptions, Payload, Result } from './workloads.ts';

export async function connect({ address }: ClientOptions): Promise<Client> {
  // Auto-pipelining is off, because it lowered BullMQ's throughput and lengthened its waits.
  const connection = { url: address! };
  return {
    address: address!,
    async serve({ name, concurrency }, handler): Promise<void> {
      const options = { connection, concurrency };
      await new Worker<Payload, Result>(
        name,
        ({ data }) => handler(data),
        options,
      ).waitUntilReady();
    },
    async open({ name }): Promise<Call> {
      const defaultJobOptions = { removeOnComplete: true };
      const queue = new Queue<Payload, Result>(name, { connection, defaultJobOptions });
      // Reads from the start, because the first job may complete before the first read.
      const events = new QueueEvents(name, { connection, lastEventId: '0-0' });
      const waiting = new Map<number, (result: Result) => void>();
      events.on('completed', ({ returnvalue }) => {
        const result = returnvalue as unknown as Result;
        waiting.get(result.number)!(result);
        waiting.delete(result.number);
      });
      await Promise.all([queue.waitUntilReady(), events.waitUntilReady()]);
      return (payload) =>
        new Promise((resolve, reject) => {
          waiting.set(payload.number, resolve);
          queue.add(name, payload).catch(reject);
        });
    },
  };
}

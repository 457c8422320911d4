/** A fleet whose story a test tells step by step. */
import type { Member } from '../../src/membership/api/member.ts';
import { RecordedFleet } from './recorded-fleet.ts';

export class ScriptedFleet extends RecordedFleet {
  readonly #names: 'named' | 'generated';
  #starts = 0;

  /** The members have been running for two hours, with version 1 in three zones. */
  constructor(size: number, names: 'named' | 'generated', tagsOf = (_: number) => ({})) {
    super();
    this.#names = names;
    for (let i = 0; i < size; i++)
      this.start(i, { zone: 'abc'[i % 3]!, version: '1', ...tagsOf(i) });
    this.wait(120);
  }

  start(host: number, tags: Member['tags']): Member {
    const name = this.#names === 'named' ? `m${host}` : `m${host}-${++this.#starts}-ab12`;
    return this.join(name, host, tags);
  }

  /** Starts them again on the same hosts, two seconds later. */
  restart(members: Member[], changes = {}): Member[] {
    this.now += 2000;
    return members.map(({ name, tags }) =>
      this.start(Number.parseInt(name.slice(1)), { ...tags, ...changes }),
    );
  }

  deploy(members: Member[], version: string): Member[] {
    this.leave(members);
    return this.restart(members, { version });
  }
}

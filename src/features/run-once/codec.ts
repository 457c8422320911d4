/**
 * Messages of voting as bytes.
 *
 * | part         | bytes                                                           |
 * | ------------ | --------------------------------------------------------------- |
 * | both         | ticket 8, sentMs 6, voters (count 1, names), flags 1            |
 * | vote-request | key, dueMs 6, voteFor 8 if flag 1; flag 2: isNewList            |
 * | vote-reply   | wallMs 6, uptimeMs 6, vote if flag 1; flag 2: abstains          |
 * | vote         | ticket 8, dueMs 6                                               |
 */
import { NAME_BYTES_MAX } from '../../membership/members/member-info.ts';
import { readNodeId, textBytes, writeNodeId, type Reader, type Writer } from '../../core/index.ts';
import { extendedCodec } from '../../membership/wire/feature-codec.ts';
import { JOB_KEY_BYTES_MAX, VOTERS_BYTES_MAX, VOTERS_MAX } from './messages.ts';
import type { Vote, VoteMessage } from './messages.ts';

export const voteCodec = extendedCodec<VoteMessage>({
  numbers: { 'vote-request': 37, 'vote-reply': 38 },
  write(message, to) {
    writeNodeId(to, message.ticket);
    to.u48(message.sentMs);
    to.u8(message.voters.length);
    for (const name of message.voters) to.text(name);
    if (message.type === 'vote-request') {
      to.u8((message.voteFor === undefined ? 0 : 1) + (message.isNewList ? 2 : 0));
      to.text(message.key);
      to.u48(message.dueMs);
      if (message.voteFor !== undefined) writeNodeId(to, message.voteFor);
    } else {
      to.u8((message.vote === undefined ? 0 : 1) + (message.abstains ? 2 : 0));
      to.u48(message.wallMs);
      to.u48(message.uptimeMs);
      if (message.vote !== undefined) writeVote(message.vote, to);
    }
  },
  read(type, from) {
    const common = { ticket: readNodeId(from), sentMs: from.u48(), voters: readVoters(from) };
    const flags = from.u8();
    if (flags > 3) from.fail();
    if (type === 'vote-request') {
      const job = { key: from.text(JOB_KEY_BYTES_MAX), dueMs: from.u48() };
      const voteFor = flags & 1 ? readNodeId(from) : undefined;
      return { type, ...common, ...job, voteFor, isNewList: flags > 1 };
    }
    const clocks = { wallMs: from.u48(), uptimeMs: from.u48() };
    const vote = flags & 1 ? readVote(from) : undefined;
    return { type, ...common, ...clocks, vote, abstains: flags > 1 };
  },
});

export function writeVote({ ticket, dueMs }: Vote, to: Writer): void {
  writeNodeId(to, ticket);
  to.u48(dueMs);
}

export function readVote(from: Reader): Vote {
  return { ticket: readNodeId(from), dueMs: from.u48() };
}

function readVoters(from: Reader): string[] {
  const voters = Array.from({ length: from.u8() }, () => from.text(NAME_BYTES_MAX));
  if (voters.length > VOTERS_MAX || textBytes(voters.join('')) > VOTERS_BYTES_MAX) from.fail();
  return voters;
}

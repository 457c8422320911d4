/** Events, messages and records of locks as lines of a transcript. Processes have one letter. */
import { ANYONE } from '../../src/core/index.ts';
import type { LockEvent, LockMessage } from '../../src/features/locks/contract/env.ts';
import { ANY_NAME, type Ledger } from '../../src/features/locks/contract/ledger.ts';
import type { Change, Result } from '../../src/features/locks/contract/messages.ts';
import type { RefereeRecord } from '../../src/features/locks/contract/referee-record.ts';
import { ledgerOf, type LockRecord } from '../../src/features/locks/contract/voter-record.ts';

/** @param calls names of locks and keys of jobs, by the id of their call */
export function eventText(calls: readonly (string | undefined)[], event: LockEvent) {
  const subject = 'id' in event ? calls[event.id] : '';
  if (event.type === 'lock-leader-elected') {
    return `${event.isFounding ? 'founds' : 'is elected in'} term ${event.term}`;
  }
  if (event.type === 'lock-referee-taken') return `takes the record in term ${event.term}`;
  if (event.type === 'lock-referee-reset') return 'warns that the record was reset';
  if (event.type === 'lock-granted') return `holds ${subject} with token ${event.token}`;
  if (event.type === 'lock-lost') return `aborts ${subject}`;
  if (event.type === 'lock-refused') return `finds ${subject} taken`;
  return event.type === 'lock-job-decided' ? `job ${subject}: ${event.result}` : undefined;
}

export function messageText(message: LockMessage): string {
  const type = message.type.slice('lock-'.length);
  if (message.type === 'lock-ask')
    return message.isVote ? `ask for a vote in term ${message.term}` : 'poll';
  if (message.type === 'lock-answer') return `answer ${message.yes ? 'yes' : 'no'}`;
  if (message.type === 'lock-write')
    return `write ${message.record.version}: ${recordText(message.record)}`;
  if (message.type === 'lock-ack') return `ack ${message.version}`;
  if (message.type === 'lock-grant') return `grant${message.mayExit ? ', may exit' : ''}`;
  if (message.type === 'lock-notice')
    return `notice, ${message.mandate ? 'leads' : 'does not lead'}`;
  const items: readonly (Change | Result)[] = 'parcel' in message ? message.parcel.items : [];
  const leaving = 'isLeaving' in message && message.isLeaving ? ['leaving'] : [];
  return [type, ...items.map(itemText), ...leaving].join(', ');
}

export function recordText(record: LockRecord): string {
  const voters = record.voters.map(({ address }) => nameAt(address));
  return `voters ${voters.join(' ')}${claimsText(ledgerOf(record))}`;
}

export function refereeText({ leader, ledger }: RefereeRecord): string {
  return `${leader ? `leader ${leader.name}` : 'no leader'}${claimsText(ledger)}`;
}

export function addressOf(name: string): string {
  return `10.0.0.${name.charCodeAt(0)}:7946`;
}

export function nameAt(address: string): string {
  return String.fromCharCode(Number(/(\d+):/.exec(address)![1]));
}

function itemText(item: Change | Result): string {
  if (item.type === 'acquire') return `${item.token > 0 ? 'holds' : 'wants'} ${item.names.join()}`;
  if (item.type === 'granted') return `token ${item.token}`;
  return item.type === 'job' ? `job ${item.key}` : item.type;
}

function claimsText(ledger: Ledger | undefined): string {
  const texts = ledger?.claims.map(({ name, owner }) => {
    const who = owner === ANYONE ? 'anyone' : String.fromCharCode(parseInt(owner.slice(0, 8), 16));
    return `, ${who} claims ${name === ANY_NAME ? 'all' : name}`;
  });
  return texts?.join('') ?? '';
}

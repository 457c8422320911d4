/** Pings and acks with reserved sequence numbers serve other purposes than probing. */
import { announcementIn, ANNOUNCEMENT_SEQ } from './announcement.ts';

/** Starts the handshake of a channel. */
export const HELLO_SEQ = 0;
/** These pings and acks are the signals of a census, see `census-codec.ts`. */
export const CENSUS_SEQ = 0xffff4000;
const CENSUS_SEQ_END = 0xffffc000;
/** These three acks are about the member in their first update, see `lost-machines/`. */
export const SILENCE_REPORT_SEQ = 0xfffffffa;
export const LOST_VOTE_SEQ = 0xfffffffb;
export const LOST_VERDICT_SEQ = 0xfffffffc;
/** This ping and its ack carry no updates, because copies to a faulty member would be wasted. */
export const ROLL_CALL_SEQ = 0xfffffffd;
/** This ping and its ack always use UDP. */
export const UDP_CHECK_SEQ = 0xfffffffe;
/** The TCP half of the same check. */
export const STREAM_CHECK_SEQ = 0xffffffff;

type Purpose =
  | 'ordinary'
  | 'hello'
  | 'announcement'
  | 'census'
  | 'roll-call'
  | 'udp-check'
  | 'stream-check';

export function purposeOf(seq: number): Purpose {
  if (seq < ANNOUNCEMENT_SEQ) return seq === HELLO_SEQ ? 'hello' : 'ordinary';
  if (seq === ROLL_CALL_SEQ) return 'roll-call';
  if (seq === UDP_CHECK_SEQ) return 'udp-check';
  if (seq === STREAM_CHECK_SEQ) return 'stream-check';
  if (seq >= CENSUS_SEQ && seq < CENSUS_SEQ_END) return 'census';
  return announcementIn(seq) === undefined ? 'ordinary' : 'announcement';
}

/** The next ordinary sequence number. */
export function seqAfter(seq: number): number {
  return seq >= ANNOUNCEMENT_SEQ - 1 ? 1 : seq + 1;
}

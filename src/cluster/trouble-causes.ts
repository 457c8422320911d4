/** What each cause of a trouble means. The manual prints this table. */
export const TROUBLES = {
  tls:
    'its TLS certificate or a CA certificate is expired or not yet valid: renew it, ' +
    'or fix the clock',
  identity: 'its identity is expired or not yet valid: renew it, or fix the clock',
  descriptors: 'its process has too many open files: raise `ulimit -n`, or look for a leak',
  suspected: 'other members keep suspecting it: check its network and CPU',
  disk: 'its data directory cannot be written: free up space, or replace the disk',
  clock: 'members reject its map writes, because its clock is ahead: correct the clock',
  map: 'its reads or writes of the map wait for other processes: `why` names them, and the way out',
  locks:
    'its locks or jobs wait, because none can be granted: `why` has the cause, and the way out',
  refused: 'another node rejects its identity: compare the trust files',
  'tcp-in': 'other members cannot open TCP connections to it: open the port for TCP',
  'tcp-out': 'it cannot open TCP connections to other members: open their port for TCP',
} as const;

/**
 * Kind of problem in `cluster.troubles`:
 *
 * - `tls`, `identity`: the certificate or the identity isn't currently valid.
 * - `descriptors`: the process has too many open files.
 * - `suspected`: other members often get no reply from this node.
 * - `disk`: the data directory cannot be written.
 * - `clock`: the clock is ahead, so members reject writes to the map.
 * - `map`: reads or writes of the map wait for other processes.
 * - `locks`: calls wait, because no lock or job can be granted.
 * - `refused`: another node rejects this node's identity.
 * - `tcp-in`, `tcp-out`: incoming or outgoing TCP connections fail.
 */
export type TroubleCause = keyof typeof TROUBLES;

/** A problem that impairs a running node. */
export interface Trouble {
  /** Machine-readable kind of problem. */
  readonly cause: TroubleCause;
  /** Human-readable description of the problem. */
  readonly why: string;
}

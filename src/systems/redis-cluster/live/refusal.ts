import { HearsayError, type ErrorCode } from '../../../core/index.ts';

/**
 * Says what to do about an error reply of Redis. Returns undefined for an unknown one. It never
 * quotes the reply, which can contain the password.
 */
export function refusalOf(place: string, reply: string): HearsayError | undefined {
  const found = REFUSALS.find(([pattern]) => pattern.test(reply));
  return found && new HearsayError(found[1], `${place} ${found[2]}`);
}

const WRONG_LOGIN = 'refuses this `username` or `password`';

const REFUSALS: readonly (readonly [pattern: RegExp, code: ErrorCode, text: string])[] = [
  [/^NOAUTH /, 'WRONG_KEY', 'needs a password: give `password`, and `username` if it has users'],
  [/^WRONGPASS /, 'WRONG_KEY', WRONG_LOGIN],
  [/^ERR invalid password/, 'WRONG_KEY', WRONG_LOGIN], // Redis 5 and older.
  [
    /^ERR wrong number of arguments for 'auth'/,
    'WRONG_KEY',
    'is older than Redis 6 and has no users: leave out `username`',
  ],
  [
    /^NOPERM /,
    'WRONG_KEY',
    'does not let this user list the nodes: run `ACL SETUSER <user> +cluster|nodes` on each node',
  ],
  [
    /^DENIED /,
    'WRONG_KEY',
    'accepts only clients of its own machine (protected mode): set a password on each node',
  ],
  [/^LOADING /, 'NO_ANSWER', 'is still loading its data: try again later'],
  [/^ERR max number of clients/, 'NO_ANSWER', 'has too many clients: raise its `maxclients`'],
  [
    /^ERR This instance has cluster support disabled/,
    'BAD_ANSWER',
    'is a single Redis without a cluster: give a node that runs with `cluster-enabled yes`',
  ],
];

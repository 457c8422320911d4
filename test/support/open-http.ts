/** For tests of other things than access: an HTTP API without a token. The secret stays. */
import { userSecret } from '../../src/live/user-credentials.ts';

export const OPEN_HTTP = ['--http', '0', '--insecure', '--secret', userSecret().text];

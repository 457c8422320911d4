import type { SendFailure } from '../../core/index.ts';

/** Translates the error code of a failed dial. */
export function dialFailure(code: string): SendFailure {
  switch (code) {
    case 'ECONNREFUSED':
      return 'refused';
    case 'EMFILE':
    case 'ENFILE':
    case 'ENOBUFS':
    case 'ENOMEM':
    case 'EAGAIN':
    case 'EADDRNOTAVAIL': // No free local port.
    case 'EADDRINUSE':
    case 'EACCES': // A rule of this machine forbids it.
    case 'EPERM':
      return 'local';
    default:
      return 'lost';
  }
}

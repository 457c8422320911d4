export { type SocketAdapterOptions, createAdapter } from '../adapters/socket.io/index.ts';

// Lets a program's declarations name the types of these paths without importing them.
export type {} from './hearsay.ts';

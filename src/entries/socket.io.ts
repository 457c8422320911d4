export { type SocketAdapterOptions, createAdapter } from '../adapters/socket.io/index.ts';

export { ClusterIoAdapter } from '../../adapters/nestjs/io-adapter.ts';

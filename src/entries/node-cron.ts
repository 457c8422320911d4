export { createRunCoordinator } from '../adapters/node-cron.ts';

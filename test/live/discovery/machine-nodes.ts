/** Nodes in this process that find each other through a home folder of each test's own. */
import fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, vi } from 'vitest';
import type { Cluster } from '../../../src/cluster/cluster.ts';
import type { DiscoveryOptions } from '../../../src/cluster/options/join-cluster-options.ts';
import { SILENT } from '../../../src/core/logger.ts';
import { discover } from '../../../src/live/discovery/discover.ts';
import { asGuest } from '../../../src/live/discovery/guest.ts';
import { joinCluster } from '../../../src/live/join-cluster.ts';
import { LiveCluster } from '../../../src/live/live-cluster.ts';
import type { GuestRole } from '../../../src/membership/members/guest.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

export const PATIENT = { timeout: 60_000 };

/** Call it at the top of a test file, because it registers hooks of vitest. */
export function machineNodes() {
  const top = temporaryFolder();
  const clusters: Cluster[] = [];
  let home = '';
  const log: string[] = [];
  const note = (text: string): void => void log.push(text);
  const logger = { ...SILENT, info: note, warn: note };

  beforeEach(() => {
    home = fs.mkdtempSync(join(top, 'h'));
    log.length = 0;
    vi.stubEnv('HEARSAY_HOME', home);
    vi.stubEnv('HEARSAY_ONE_MACHINE', '1');
  });
  afterEach(async () => {
    await Promise.all(clusters.splice(0).map(async (cluster) => cluster.leave()));
    vi.unstubAllEnvs();
  });

  async function start(options: DiscoveryOptions = {}): Promise<Cluster> {
    const cluster = await joinCluster({ logger, ...options });
    clusters.push(cluster);
    return cluster;
  }

  async function startIn(root: string, environment: string, role?: GuestRole): Promise<Cluster> {
    const application = { name: 'shop', root, environment };
    const found = discover({ logger }, { application, isObserver: role === 'observer' });
    const discovery = role === undefined ? found : asGuest(found, role);
    const { cluster } = new LiveCluster(discovery.options, discovery);
    clusters.push(cluster);
    await cluster.join();
    return cluster;
  }

  const folder = (): string => join(home, fs.readdirSync(home)[0]!);
  const entries = (): string[] => fs.readdirSync(folder()).filter((name) => name.endsWith('.json'));

  return { top, clusters, log, logger, home: () => home, start, startIn, folder, entries };
}

import { join } from 'node:path';
import { nextEvent } from './next-event.ts';
import { expect, onTestFinished, test } from 'vitest';
import { cassandraArguments, STORAGE_PORT } from '../../../bench/systems/cassandra-options.ts';
import { observeCluster } from '../../../src/systems/observe/observe-cluster.ts';
import type { ClusterObserver } from '../../../src/systems/observe/cluster-observer.ts';
import type { ObserveOptions } from '../../../src/systems/observe/observe-options.ts';
import { skipWithout } from '../../support/required-tool.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { createCertificate } from './certificate.ts';
import { mavenJars } from './installed-packages.ts';
import { startProgram, untilPrinted, type RealProgram } from './real-programs.ts';

const folder = temporaryFolder();
/** A node starts for half a minute on a busy machine. */
const START_MS = 300_000;
const [A, B, C] = ['127.0.0.13', '127.0.0.14', '127.0.0.18'] as const;

async function startNode(ip: string, seed: string, settings: object): Promise<RealProgram> {
  const jars = await mavenJars('org.apache.cassandra:cassandra-all:5.0.9');
  const options = { cluster_name: 'shop', ...settings };
  const node = startProgram('java', cassandraArguments(jars, join(folder, ip), ip, seed, options));
  await untilPrinted(node, 'Startup complete', 300);
  return node;
}

async function observe(
  ip: string,
  options: Partial<ObserveOptions> = {},
): Promise<ClusterObserver> {
  const nodes = `${ip}:${STORAGE_PORT}`;
  const given = { system: 'cassandra', nodes, cluster: 'shop', ...options } as const;
  const observer = await observeCluster(given);
  onTestFinished(() => observer.close());
  return observer;
}

function statusOf({ members }: ClusterObserver): string[] {
  return members.map(({ address, status }) => `${address} ${status}`).toSorted();
}

test(
  'the nodes are listed and judged, and do not see the observer',
  async (context) => {
    skipWithout(context, 'java');
    skipWithout(context, 'mvn');
    const settings = { internode_compression: 'all' };
    const a = await startNode(A, A, settings);
    const b = await startNode(B, A, settings);
    const observer = await observe(A);
    const both = (status: string) => [
      `${A}:${STORAGE_PORT} alive`,
      `${B}:${STORAGE_PORT} ${status}`,
    ];
    expect(statusOf(observer)).toEqual(both('alive'));
    const tags = { dc: 'datacenter1', rack: 'rack1', version: '5.0.9', state: 'NORMAL' };
    expect(observer.members[0]!.tags).toEqual(tags);
    await expect(observe(A, { cluster: 'other' })).rejects.toMatchObject({ code: 'WRONG_CLUSTER' });

    await b.kill();
    await nextEvent(observer, 'member-failed');
    const later = await observe(A);
    expect(statusOf(later)).toEqual(both('dead'));
    expect(a.output().match(/Node \/\S+ is now part of the cluster/g)).toHaveLength(1);
  },
  START_MS,
);

test(
  'nodes with TLS require a certificate of the observer',
  async (context) => {
    for (const tool of ['java', 'mvn', 'openssl']) skipWithout(context, tool);
    const { cert, key } = await createCertificate(folder);
    const server_encryption_options = {
      internode_encryption: 'all',
      require_client_auth: true,
      ssl_context_factory: {
        class_name: 'org.apache.cassandra.security.PEMBasedSslContextFactory',
        parameters: { private_key: key + cert, trusted_certificates: cert },
      },
    };
    await startNode(C, C, { server_encryption_options });
    const tls = { ca: cert, cert, key, servername: 'node' };
    expect(statusOf(await observe(C, { tls }))).toEqual([`${C}:${STORAGE_PORT} alive`]);
    await expect(observe(C)).rejects.toThrow('does it require TLS?');
    const withoutKey = { ca: cert, servername: 'node' };
    await expect(observe(C, { tls: withoutKey })).rejects.toMatchObject({ code: 'WRONG_KEY' });
  },
  START_MS,
);

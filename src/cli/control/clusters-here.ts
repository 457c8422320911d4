/** The clusters of the application in a folder. Imports no node, so that it loads quickly. */
import { existsSync } from 'node:fs';
import { join, sep } from 'node:path';
import type { HearsayClient } from '../../agent/client/hearsay-client.ts';
import { applicationAt, isTestEnvironment } from '../../live/discovery/application.ts';
import type { Application } from '../../live/discovery/application.ts';
import { clusterNameOf, knownClusters } from '../../live/discovery/machine/cluster-folder.ts';
import type { FoundCluster } from '../../live/discovery/machine/cluster-folder.ts';
import type { Variables } from '../../live/discovery/plan.ts';
import type { GuestRole } from '../../membership/members/guest.ts';

/**
 * Describes the choice if this folder has an application in another cluster than the agent.
 *
 * @param role as which the command could visit the application. Undefined if it needs an agent.
 */
export async function choiceText(
  client: HearsayClient,
  role: GuestRole | undefined,
): Promise<string | undefined> {
  const known = clustersAt(applicationAt(process.cwd(), process.env), process.env);
  if (known.length === 0) return undefined;
  const { runningIn } = await import('../../live/discovery/machine/process-files.ts');
  const processes = await Promise.all(known.map(async ({ folder }) => runningIn(folder)));
  const running = known.find((_each, i) => processes[i]?.length);
  // A lock must also exclude an application that starts later.
  const other = running ?? (role === 'voter' ? known[0] : undefined);
  if (other === undefined) return undefined;
  const [{ name, cluster }, members] = await Promise.all([client.info(), client.members()]);
  const addresses = processes.flat().map(({ address }) => address);
  if (members.some(({ address }) => addresses.includes(address))) return undefined;
  const agent = `the daemon ${JSON.stringify(name)} in the cluster ${cluster}`;
  const application = `the application in this folder (cluster ${clusterNameOf(other)})`;
  if (role !== undefined) return `pass --name to use ${agent}, or --app to use ${application}`;
  const advice = 'this command needs a daemon; pass --name to hide this note';
  return `using ${agent}, not ${application}: ${advice}`;
}

/** True if an application runs in the working directory, or has run there. */
export function hasRunHere(): boolean {
  return clustersAt(applicationAt(process.cwd(), process.env), process.env).length > 0;
}

/** True if a command that finds nothing running should report the application, not the agent. */
export function mayMeanApplication(role: GuestRole): boolean {
  if (hasRunHere() || hiddenClustersText() !== undefined) return true;
  return role === 'voter' && isPackage(applicationAt(process.cwd(), process.env));
}

/** Names the clusters of the working directory that the variables of this shell rule out. */
export function hiddenClustersText(): string | undefined {
  const names = (variables: Variables): string[] =>
    clustersAt(applicationAt(process.cwd(), variables), variables).map(clusterNameOf);
  const shown = names(process.env);
  const all = names({ ...process.env, NODE_ENV: undefined, HEARSAY_CLUSTER: undefined });
  const hidden = [...new Set(all)].filter((name) => !shown.includes(name));
  if (hidden.length === 0) return undefined;
  const variable = process.env['HEARSAY_CLUSTER'] ? 'HEARSAY_CLUSTER' : 'NODE_ENV';
  return `with ${variable}=${process.env[variable]}: unset it to see ${hidden.join(' or ')}`;
}

/** Includes packages below this one, such as workspaces and the standalone server of Next.js. */
export function clustersAt(here: Application, variables: Variables): FoundCluster[] {
  const { HEARSAY_CLUSTER: name, NODE_ENV: environment } = variables;
  const isExact = Boolean(environment) || isTestEnvironment(here.environment);
  return knownClusters(variables).filter((known) => {
    const { application } = known;
    const isBelow = isPackage(here) && application.root.startsWith(here.root + sep);
    if (name) {
      const isNear = application.root === here.root || isBelow;
      return known.givenName === name || (isNear && clusterNameOf(known) === name);
    }
    if (application.root !== here.root && !isBelow) return false;
    if (!isExact) return !isTestEnvironment(application.environment);
    return known.givenName !== undefined || application.environment === here.environment;
  });
}

export function isPackage({ root }: Application): boolean {
  return existsSync(join(root, 'package.json'));
}

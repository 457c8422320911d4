import { createSite, type Site, type SiteName } from '../../test/kernel/lock-sites.ts';
import { canCreateNamespaces } from '../../test/kernel/namespace.ts';

/** Opens all sites, and then runs a function at each, side by side. */
export async function withSites<T>(
  names: readonly SiteName[],
  run: (site: Site) => Promise<T>,
): Promise<T[]> {
  if (!canCreateNamespaces()) throw new Error('this group needs Linux and root');
  const sites = names.map(createSite);
  try {
    await Promise.all(sites.map(async (site) => site.open()));
    return await Promise.all(sites.map(run));
  } finally {
    await Promise.all(sites.map(async (site) => site.close()));
  }
}

import type { SharedMap } from '../../../features/state/api/shared-map.ts';

/** False while reads throw MAP_UNAVAILABLE. It also works with the nodes of another build. */
export function canReadMap({ map }: { readonly map: Pick<SharedMap, 'has'> }): boolean {
  try {
    map.has('any key');
    return true;
  } catch (error) {
    if ((error as { code?: unknown }).code === 'MAP_UNAVAILABLE') return false;
    throw error;
  }
}

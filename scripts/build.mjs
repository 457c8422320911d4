// `npm run build`: dist/ is src/ compiled, file by file, without leftovers. dist/bundle/ is
// the same code as the package has it.
import { ensureBuilt, ensureInstalled, refuseLinkToClone, requireNode } from './checkout.mjs';

requireNode();
refuseLinkToClone();
ensureInstalled();
ensureBuilt();

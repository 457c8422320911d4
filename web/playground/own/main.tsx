import { openPage } from '../../shared/open-page.tsx';
import { OwnPage } from './own-page.tsx';
import { watchFile } from './own-state.ts';

/** Links to lessons lead to the root, which this page has taken. */
function followLink(): void {
  if (location.hash !== '') location.replace(`index.html${location.hash}`);
}

followLink();
addEventListener('hashchange', followLink);
void watchFile();
openPage(OwnPage);

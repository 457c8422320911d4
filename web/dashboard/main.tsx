import { openPage } from '../shared/open-page.tsx';
import { followAgent } from './agent/live-cluster.ts';
import { App } from './app.tsx';
import { keepTextPrintable } from './printable-text.ts';

// The playground of the same agent links back to this page.
sessionStorage.setItem('dashboard', location.pathname + location.search);
keepTextPrintable();
openPage(App);
void followAgent();

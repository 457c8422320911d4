import type { JSX } from 'preact';
import { textsOf } from '../../shared/language.ts';
import { signIn } from '../../shared/token.ts';
import { access, hasToken } from '../agent/live-cluster.ts';
import { ClusterPanel } from './cluster-panel.tsx';
import { FaultsPanel } from './faults-panel.tsx';
import { KeysPanel } from './keys-panel.tsx';
import { SETTINGS_TEXTS } from './settings-texts.ts';
import { TagsPanel } from './tags-panel.tsx';

/** Shows what the token allows. */
export function SettingsPage(): JSX.Element {
  const texts = textsOf(SETTINGS_TEXTS);
  const { isDemo, role, mayImpair } = access.value;
  const isAdmin = role === 'admin';
  return (
    <main tabIndex={-1}>
      {(isAdmin || role === 'write') && <TagsPanel />}
      {isAdmin && <ClusterPanel />}
      {isAdmin && <KeysPanel />}
      {isAdmin && mayImpair && <FaultsPanel />}
      {hasToken && !isDemo && (
        <section class="panel">
          <h2>{texts.session}</h2>
          <div class="row">
            <span>{texts.role(role)}</span>
            <button onClick={() => signIn()}>{texts.signOut}</button>
          </div>
        </section>
      )}
    </main>
  );
}

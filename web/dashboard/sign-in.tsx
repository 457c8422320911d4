import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { hasTokenCharacters } from '../../src/agent/client/agent-connection.ts';
import { textsOf } from '../shared/language.ts';
import { signIn, token as storedToken } from '../shared/token.ts';
import { Problem } from './problem.tsx';

const TEXTS = {
  en: {
    title: 'Sign in',
    about:
      'Open the link that hearsay printed when it started, or enter a token from its token file.',
    token: 'Token',
    enter: 'Sign in',
    characters: 'This token contains a character that no token has. Copy it again, in full.',
  },
  zh: {
    title: '登录',
    about: '请打开 hearsay 启动时输出的链接，或输入其令牌文件中的令牌。',
    token: '令牌',
    enter: '登录',
    characters: '这个令牌含有无效字符。请重新复制完整的令牌。',
  },
};

export function SignIn({ problem }: { problem: Error | undefined }): JSX.Element {
  const texts = textsOf(TEXTS);
  const token = useSignal('');
  return (
    <main tabIndex={-1} class="sign-in">
      <form
        class="panel"
        onSubmit={(event) => {
          event.preventDefault();
          signIn(token.value);
        }}
      >
        <h2>{texts.title}</h2>
        <p>{texts.about}</p>
        {hasTokenCharacters(storedToken ?? '') ? (
          <Problem error={problem} />
        ) : (
          <p role="alert" class="problem">
            {texts.characters}
          </p>
        )}
        <div class="row">
          <label>
            {texts.token}{' '}
            <input
              type="password"
              autocomplete="current-password"
              required
              value={token.value}
              onInput={(event) => (token.value = event.currentTarget.value)}
            />
          </label>
          <button class="main">{texts.enter}</button>
        </div>
      </form>
    </main>
  );
}

import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { HearsayError, type ErrorCode } from '../../../src/core/index.ts';
import { textsOf } from '../../shared/language.ts';
import { tokenHeaders } from '../../shared/token.ts';
import { ActionButton } from '../action-button.tsx';
import { useAction } from '../agent/use-action.ts';
import { useAnswer } from '../agent/use-answer.ts';
import { Problem } from '../problem.tsx';

const TEXTS = {
  en: {
    title: 'Demo',
    about: 'These processes run on this machine. Break something and see how the cluster reacts.',
    stopped: 'All processes are stopped. Restart one to continue.',
    kill: (name: string) => `Kill ${name}`,
    restart: (name: string) => `Restart ${name}`,
    partition: 'Split the network',
    heal: 'Heal the network',
    sides: (names: string) => `The network is split: ${names} can only reach each other.`,
  },
  zh: {
    title: '演示',
    about: '这些进程都在本机运行。试试看集群会发生什么。',
    stopped: '所有进程都已停止。请重启一个以继续。',
    kill: (name: string) => `杀死 ${name}`,
    restart: (name: string) => `重启 ${name}`,
    partition: '把网络切成两半',
    heal: '修复网络',
    sides: (names: string) => `网络已被切断：${names} 只能互相连通。`,
  },
};

/** Answer of the program that runs the demo. */
interface DemoAnswer {
  readonly nodes: readonly { readonly name: string; readonly state: 'starting' | 'up' | 'down' }[];
  readonly separated: readonly string[];
}

/** Kills, restarts and separates the nodes of the demo. */
export function DemoPanel(): JSX.Element {
  const texts = textsOf(TEXTS);
  const round = useSignal(0);
  const refresh = (): void => void round.value++;
  const { value } = useAnswer(async () => askDemo(), [round.value]);
  // Polls even while no agent answers, because another tab can kill or restart the last node.
  useEffect(() => {
    const timer = value && setTimeout(refresh, REFRESH_MS);
    return () => clearTimeout(timer);
  }, [value]);
  const { nodes = [], separated = [] } = value ?? {};
  const isCut = separated.length > 0;
  const isStopped = value?.nodes.every(({ state }) => state === 'down');
  const about = isCut ? texts.sides(separated.join(', ')) : texts.about;
  return (
    <section class="panel demo">
      <h2>{texts.title}</h2>
      <p class="quiet">{isStopped ? texts.stopped : about}</p>
      <div class="row">
        {nodes.map(({ name, state }) => (
          <DemoButton
            key={name}
            label={state === 'up' ? texts.kill(name) : texts.restart(name)}
            command={{ action: state === 'up' ? 'kill' : 'restart', node: name }}
            disabled={state === 'starting'}
            onDone={refresh}
          />
        ))}
        <DemoButton
          label={isCut ? texts.heal : texts.partition}
          command={{ action: isCut ? 'heal' : 'partition' }}
          onDone={refresh}
        />
      </div>
    </section>
  );
}

/** Highlights only the buttons that repair something. Red is reserved for actual failures. */
function DemoButton(props: {
  label: string;
  command: { readonly action: string; readonly node?: string };
  disabled?: boolean;
  onDone: () => void;
}): JSX.Element {
  const { label, command, disabled = false, onDone } = props;
  const action = useAction(async () => {
    await askDemo(command);
    onDone();
  });
  return (
    <form onSubmit={action.run}>
      <ActionButton
        class={['restart', 'heal'].includes(command.action) ? 'main' : undefined}
        disabled={disabled || action.isRunning}
      >
        {label}
      </ActionButton>
      <Problem error={action.problem} />
    </form>
  );
}

async function askDemo(command?: object): Promise<DemoAnswer> {
  const post = command && { method: 'POST', body: JSON.stringify(command) };
  const response = await fetch('./v1/demo', { ...post, headers: tokenHeaders }).catch(
    (cause: unknown) => {
      throw new HearsayError('NO_AGENT', 'the demo has ended: run `hearsay demo` again', { cause });
    },
  );
  const answer = (await response.json()) as DemoAnswer & { code: ErrorCode; detail: string };
  if (!response.ok) throw new HearsayError(answer.code, answer.detail);
  return answer;
}

/** As often as the rest of the overview. */
const REFRESH_MS = 1000;

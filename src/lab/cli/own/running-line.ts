/** The debugger needs a moment to list all scripts. */
const WAIT_MS_MAX = 5000;

interface DebuggerNotice {
  /** Index of the command that it answers. */
  readonly id?: number;
  readonly params?: {
    readonly url?: string;
    readonly scriptId?: string;
    readonly callFrames?: readonly { location: { scriptId: string; lineNumber: number } }[];
  };
}

const COMMANDS = ['enable', 'pause', 'disable'] as const;

/** Asks the debugger of this process which line of a file a worker runs. It opens no port. */
export async function runningLine(url: string): Promise<number | undefined> {
  if (!process.features.inspector) return undefined;
  const session = new (await import('node:inspector')).Session();
  const send = (sessionId: string, command: (typeof COMMANDS)[number]): void => {
    const message = JSON.stringify({
      id: COMMANDS.indexOf(command),
      method: `Debugger.${command}`,
    });
    session.post('NodeWorker.sendMessageToWorker', { sessionId, message });
  };
  const scripts = new Set<string | undefined>();
  let line: number | undefined;
  session.connect();
  await new Promise<void>((resolve) => {
    setTimeout(resolve, WAIT_MS_MAX).unref();
    session.on('NodeWorker.attachedToWorker', ({ params: { sessionId } }) => {
      send(sessionId, 'enable');
      send(sessionId, 'pause');
    });
    session.on('NodeWorker.receivedMessageFromWorker', ({ params: { message, sessionId } }) => {
      const { id, params } = JSON.parse(message) as DebuggerNotice;
      if (params?.url?.split('?')[0] === url) scripts.add(params.scriptId);
      const frame = params?.callFrames?.find(({ location }) => scripts.has(location.scriptId));
      if (frame !== undefined) line = frame.location.lineNumber + 1;
      // A paused worker cannot be ended.
      if (params?.callFrames !== undefined) send(sessionId, 'disable');
      if (id === COMMANDS.indexOf('disable')) resolve();
    });
    session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  });
  session.disconnect();
  return line;
}

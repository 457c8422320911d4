/** Calls back in the next turn of the event loop, also while fake timers replace `setImmediate`. */
export function nextTurn(callback: () => void): void {
  callbacks.push(callback);
  channel ??= openChannel();
  channel.port1.ref?.();
  channel.port2.postMessage(undefined);
}

const callbacks: (() => void)[] = [];
let channel: Channel | undefined;

function openChannel(): Channel {
  const opened = new MessageChannel();
  opened.port1.addEventListener('message', () => {
    const callback = callbacks.shift();
    // An open port would keep the process alive.
    if (callbacks.length === 0) opened.port1.unref?.();
    callback?.();
  });
  opened.port1.start();
  return opened;
}

interface Port {
  addEventListener(type: 'message', listener: () => void): void;
  start(): void;
  postMessage(message: unknown): void;
  /** Only in Node.js. */
  ref?(): void;
  unref?(): void;
}

interface Channel {
  readonly port1: Port;
  readonly port2: Port;
}

declare const MessageChannel: new () => Channel;

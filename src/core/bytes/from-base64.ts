/** Decodes base64 without `Buffer`, so that it also works in a browser. */
export function fromBase64(base64: string): Uint8Array {
  const text = atob(base64);
  return new Uint8Array(text.length).map((_, i) => text.charCodeAt(i));
}

declare function atob(base64: string): string;

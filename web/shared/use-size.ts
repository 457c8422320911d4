import { useEffect, useState } from 'preact/hooks';

export interface Size {
  readonly width: number;
  readonly height: number;
  /** Pixels of the screen in one CSS pixel. */
  readonly scale: number;
}

export function useSize(place: { readonly current: HTMLDivElement | null }): Size {
  const [size, setSize] = useState<Size>({ width: 300, height: 300, scale: 1 });
  useEffect(() => {
    const element = place.current!;
    const measure = (): void => {
      const { clientHeight: height, clientWidth: width } = element;
      if (width === 0 || height === 0) return; // Hidden, and a canvas without pixels fails.
      setSize({ width, height, scale: Math.ceil(devicePixelRatio) });
    };
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return size;
}

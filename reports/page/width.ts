/** Measures elements, so that drawings fit into them at their natural size. */
import type { RefObject } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';

/** The width of an element in pixels; `before` until it is known. */
export function useWidth<T extends Element>(before: number): [ref: RefObject<T | null>, width: number] {
  const ref = useRef<T>(null);
  const [width, setWidth] = useState(before);
  useLayoutEffect(() => {
    const element = ref.current;
    if (element === null) return;
    const measure = () => setWidth(element.clientWidth);
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    measure();
    return () => observer.disconnect();
  }, []);
  return [ref, width];
}

/** The size of an element and of its font, in pixels. */
export function useSize<T extends Element>(): [
  ref: RefObject<T | null>,
  size: { width: number; height: number; em: number },
] {
  const ref = useRef<T>(null);
  const [size, setSize] = useState({ width: 800, height: 450, em: 16 });
  useLayoutEffect(() => {
    const element = ref.current!;
    const measure = () => {
      const em = Number.parseFloat(getComputedStyle(element).fontSize);
      setSize({ width: element.clientWidth, height: element.clientHeight, em });
    };
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    measure();
    return () => observer.disconnect();
  }, []);
  return [ref, size];
}

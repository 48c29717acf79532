/** The text formats of Prometheus and OpenMetrics, which are nearly the same. */

export type Labels = Readonly<Record<string, string>>;
/** A value, and in OpenMetrics its time in seconds. */
export type Sample = readonly [labels: Labels, value: number, atSeconds?: number];

/** The samples of one metric; nothing if there are none. In OpenMetrics, those with equal labels must be in a row. */
export function metricText(name: string, type: string, help: string, samples: readonly Sample[]): string {
  return samples.length === 0
    ? ''
    : headText(name, type, help) + samples.map((sample) => sampleText(name, sample)).join('');
}

export const headText = (name: string, type: string, help: string): string =>
  `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n`;

export function sampleText(name: string, [labels, value, atSeconds]: Sample): string {
  const escaped = (text: string) => text.replace(/[\\"]/g, '\\$&').replaceAll('\n', '\\n');
  const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escaped(text)}"`);
  const time = atSeconds === undefined ? '' : ` ${atSeconds.toFixed(6)}`;
  return `${name}${pairs.length === 0 ? '' : `{${pairs.join(',')}}`} ${value}${time}\n`;
}

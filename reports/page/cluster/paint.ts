/** Paints what is numerous or moves: links, messages, and the dots of a crowd. */
import { captionOf, type Flight, progressOf } from './flights.ts';
import { type Box, placeLabels } from './labels.ts';
import { between, type ClusterLayout, distanceToLine, isCrowd, type Place, type Point } from './layout.ts';
import type { MachineNow } from './playback.ts';
import {
  type ClusterScene,
  cutOf,
  type HostPair,
  isSameFlight,
  linksOf,
  pointOf,
  type Selection,
  sidesOf,
} from './scene.ts';

/** How many colours the style sheet has for values and terms. */
export const hues = 6;
/** With more messages than this, none has a caption. */
const captionsMax = 12;

export class Painter {
  readonly #pen: CanvasRenderingContext2D;
  readonly #layout: ClusterLayout;
  readonly #scene: ClusterScene;
  readonly #style: CSSStyleDeclaration;
  readonly #colours = new Map<string, string>();

  /** Clears the canvas. */
  constructor(canvas: HTMLCanvasElement, layout: ClusterLayout, scene: ClusterScene) {
    const [width, height] = [layout.width, layout.height].map((size) => Math.round(size * devicePixelRatio));
    if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height });
    this.#pen = canvas.getContext('2d')!;
    this.#pen.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
    this.#pen.clearRect(0, 0, layout.width, layout.height);
    this.#pen.lineCap = 'round';
    this.#layout = layout;
    this.#scene = scene;
    this.#style = getComputedStyle(canvas);
  }

  /** Paints the links and partitions, which lie behind the machines. */
  links(selection: Selection | undefined): void {
    const chosen = selection?.type === 'link' ? selection.link.join() : undefined;
    // The colour `side-0` comes last, because it resembles the gold of a leader.
    for (const [index, side] of sidesOf(this.#scene).entries()) this.#side(side, `side-${2 - (index % 3)}`);
    for (const link of linksOf(this.#scene)) this.#link(link, link.join() === chosen);
  }

  /**
   * Paints the messages, which lie in front of the machines.
   * @param obstacles what their labels must not hide
   */
  traffic(selection: Selection | undefined, obstacles: () => readonly Box[]): void {
    const { flights, machines, playback } = this.#scene;
    for (const machine of machines)
      this.#dot(machine, selection?.type === 'machine' && selection.host === machine.host);
    if (isCrowd(playback.servers)) {
      for (const flight of flights) this.#streak(flight);
      return;
    }
    const notable = flights.filter(({ isRoutine }) => !isRoutine);
    for (const flight of flights) {
      this.#message(flight, selection?.type === 'message' && isSameFlight(selection.flight, flight));
    }
    if (notable.length > 0 && notable.length <= captionsMax) this.#captions(notable, obstacles());
  }

  /** An island under the machines. Two of them are joined unless a machine of another side is in the way. */
  #side(hosts: readonly string[], colour: string): void {
    const { places, em } = this.#layout;
    const members = hosts.flatMap((host) => places.get(host) ?? []);
    const isFew = !isCrowd(this.#scene.playback.servers);
    const margin = isFew ? 1.1 * em : 2;
    for (const place of members) this.#circle(place, place.radius + margin, colour);
    if (!isFew) return;
    const others = [...places.values()].filter((place) => !members.includes(place));
    const isClear = (left: Place, right: Place) =>
      others.every((place) => distanceToLine(place, left, right) > 2 * (place.radius + margin));
    const pairs = members.flatMap((left, index) =>
      members.slice(index + 1).map((right) => [left, right] as const),
    );
    const joined = pairs.filter(([left, right]) => isClear(left, right));
    for (const [left, right] of joined)
      this.#line(left, right, colour, 2 * (Math.min(left.radius, right.radius) + margin));
    if (members.length !== 3 || joined.length !== 3) return;
    this.#pen.beginPath();
    for (const { x, y } of members) this.#pen.lineTo(x, y);
    this.#pen.fill();
  }

  #link(link: HostPair, isChosen: boolean): void {
    const { places, em } = this.#layout;
    const [from, to] = [places.get(link[0])!, places.get(link[1])!];
    const at = (part: number) => between(from, to, part);
    const isOfClient = this.#scene.playback.clients.includes(link[1]);
    if (isChosen) this.#line(at(0), at(1), 'accent-soft', 0.6 * em);
    if (cutOf(this.#scene, link) === undefined) {
      this.#line(at(0), at(1), 'wire', isOfClient ? 1 : 0.12 * em);
      return;
    }
    this.#pen.setLineDash([0.15 * em, 0.4 * em]);
    this.#faintly(isOfClient ? 0.45 : 0.9, () => this.#line(at(0), at(1), 'bad', 0.1 * em));
    this.#pen.setLineDash([]);
    const middle = at(0.5);
    const half = (isOfClient ? 0.3 : 0.55) * em;
    this.#circle(middle, half, 'surface');
    for (const shift of [-0.18 * em, 0.18 * em]) {
      const part = 0.5 + shift / Math.hypot(to.x - from.x, to.y - from.y);
      this.#line(
        between(from, to, part - 0.01, half),
        between(from, to, part + 0.01, -half),
        'bad',
        0.13 * em,
      );
    }
  }

  #message(flight: Flight, isChosen: boolean): void {
    const { nowUs, playback } = this.#scene;
    const { em } = this.#layout;
    const at = pointOf(flight, nowUs, this.#layout);
    if (at === undefined) return;
    const radius = (flight.isRoutine ? 0.26 : 0.45) * em;
    if (isChosen) this.#circle(at, radius + 0.4 * em, undefined, 'ink');
    if (nowUs >= flight.endUs) {
      this.#faintly(1 - (nowUs - flight.endUs) / playback.flights.latencyUs, () => this.#cross(at, radius));
      return;
    }
    const colour = colourOf(flight, nowUs);
    const tail = pointOf(
      flight,
      Math.max(flight.sentUs, nowUs - playback.flights.latencyUs / 7),
      this.#layout,
    )!;
    this.#faintly(0.25, () => this.#line(tail, at, colour, 1.3 * radius));
    const isRequest = flight.role === 'send' || flight.role === 'call';
    this.#circle(at, radius, isRequest ? colour : 'surface', colour);
  }

  #captions(flights: readonly Flight[], obstacles: readonly Box[]): void {
    const { nowUs } = this.#scene;
    const { em } = this.#layout;
    const pen = this.#pen;
    pen.font = `600 ${0.8 * em}px ${this.#style.fontFamily}`;
    pen.textAlign = 'center';
    pen.textBaseline = 'middle';
    const messages = flights.flatMap((flight) => {
      const at = pointOf(flight, nowUs, this.#layout);
      if (at === undefined || nowUs >= flight.endUs) return [];
      const text = captionOf(flight);
      return { flight, at, text, width: pen.measureText(text).width + 0.7 * em };
    });
    for (const [index, box] of placeLabels(messages, obstacles, this.#layout).entries()) {
      if (box === undefined) continue;
      const { x, y, width, height } = box;
      const { flight, text } = messages[index]!;
      pen.beginPath();
      pen.roundRect(x - width / 2, y - height / 2, width, height, height / 2);
      pen.fillStyle = this.#colour('surface');
      pen.fill();
      pen.fillStyle = this.#colour(colourOf(flight, nowUs));
      pen.fillText(text, x, y);
    }
  }

  /** A message in a crowd. */
  #streak(flight: Flight): void {
    const [from, to] = [this.#layout.places.get(flight.from), this.#layout.places.get(flight.to)];
    const { nowUs, playback } = this.#scene;
    if (from === undefined || to === undefined || nowUs >= flight.endUs) return;
    const progress = progressOf(flight, nowUs);
    const valueAt = (atUs: number) => playback.machineAt(flight.to, atUs).look.values[0];
    const news = valueAt(flight.endUs);
    const isNews = news !== undefined && news !== valueAt(flight.endUs - 1);
    const colour = isNews ? this.#hueOf(news) : 'soft';
    const tail = between(from, to, Math.max(0, progress - (isNews ? 0.5 : 0.08)));
    this.#faintly(isNews ? 0.9 : 0.35, () =>
      this.#line(tail, between(from, to, progress), colour, isNews ? 2 : 1),
    );
  }

  #dot({ host, status, look, operation }: MachineNow, isChosen: boolean): void {
    const place = this.#layout.places.get(host)!;
    if (place.caption !== undefined) return;
    if (isChosen) this.#circle(place, place.radius + 4, undefined, 'ink');
    const [value] = look.values;
    if (status === 'down') this.#cross(place, 0.8 * place.radius);
    else if (status === 'paused') this.#circle(place, place.radius, undefined, 'warn');
    else if (operation?.hasEnded)
      this.#circle(place, place.radius, operation.operation.type === 'ok' ? 'good' : 'bad');
    else this.#circle(place, place.radius, value === undefined ? 'wire' : this.#hueOf(value));
  }

  #hueOf(value: string): string {
    return `hue-${(this.#scene.playback.values.get(value) ?? 0) % hues}`;
  }

  #cross({ x, y }: Point, half: number): void {
    const width = Math.max(1.5, half / 2.5);
    this.#line({ x: x - half, y: y - half }, { x: x + half, y: y + half }, 'bad', width);
    this.#line({ x: x - half, y: y + half }, { x: x + half, y: y - half }, 'bad', width);
  }

  #line(from: Point, to: Point, colour: string, width: number): void {
    const pen = this.#pen;
    pen.beginPath();
    pen.moveTo(from.x, from.y);
    pen.lineTo(to.x, to.y);
    pen.strokeStyle = this.#colour(colour);
    pen.lineWidth = width;
    pen.stroke();
  }

  #circle({ x, y }: Point, radius: number, fill: string | undefined, stroke?: string): void {
    const pen = this.#pen;
    pen.beginPath();
    pen.arc(x, y, radius, 0, 2 * Math.PI);
    if (fill !== undefined) {
      pen.fillStyle = this.#colour(fill);
      pen.fill();
    }
    if (stroke === undefined) return;
    pen.strokeStyle = this.#colour(stroke);
    pen.lineWidth = 0.13 * this.#layout.em;
    pen.stroke();
  }

  #faintly(opacity: number, paint: () => void): void {
    this.#pen.globalAlpha = Math.max(0, Math.min(1, opacity));
    paint();
    this.#pen.globalAlpha = 1;
  }

  /** A colour of the style sheet. */
  #colour(name: string): string {
    if (!this.#colours.has(name)) this.#colours.set(name, this.#style.getPropertyValue(`--${name}`));
    return this.#colours.get(name)!;
  }
}

function colourOf({ role, isRoutine, stopUs, dueUs, endUs }: Flight, nowUs: number): string {
  if (role === 'refusal' || role === 'reset') return 'bad';
  if (nowUs >= stopUs && endUs > dueUs) return 'warn';
  return isRoutine ? 'rail' : 'accent';
}

/** How an end that has nothing in transit finds out whether the other one still exists. */
import type { NetworkContext } from '../network/wire.ts';
import { Alarm, type NetworkStack } from './stack.ts';
import { backedOffUs, type Tcp } from './tcp.ts';

export interface KeepAliveSettings {
  readonly idleUs: number;
  readonly intervalUs: number;
  readonly probes: number;
}

/** Probes a connection that has been silent for a while (RFC 9293 §3.8.4). */
export class KeepAlive {
  readonly #tcp: Tcp;
  readonly #context: NetworkContext;
  readonly #settings: KeepAliveSettings;
  readonly #alarm: Alarm;
  #unanswered = 0;

  constructor(tcp: Tcp, context: NetworkContext, stack: NetworkStack, settings: KeepAliveSettings) {
    this.#tcp = tcp;
    this.#context = context;
    this.#settings = settings;
    this.#alarm = new Alarm(context, stack, () => this.#check());
    this.#alarm.set(context.nowUs + settings.idleUs);
  }

  stop(): void {
    this.#alarm.cancel();
  }

  #check(): void {
    const tcp = this.#tcp;
    const { nowUs } = this.#context;
    const { idleUs, intervalUs, probes } = this.#settings;
    if (tcp.isGone) return;
    // While data is outstanding, its retransmissions decide.
    const silentSinceUs = tcp.state === 'open' && !tcp.isSending ? tcp.heardUs : nowUs;
    if (silentSinceUs + idleUs > nowUs) {
      this.#unanswered = 0;
      this.#alarm.set(silentSinceUs + idleUs);
    } else if (this.#unanswered >= probes) tcp.giveUp();
    else {
      this.#unanswered = tcp.probe() ? 0 : this.#unanswered + 1;
      this.#alarm.set(nowUs + (this.#unanswered === 0 ? idleUs : intervalUs));
    }
  }
}

/** `tcp_retries2`. */
const unansweredMax = 15;

/** Probes a receiver whose window is closed, because the ACK that opens it may be lost (RFC 9293 §3.8.6.1). */
export class WindowProbes {
  readonly #tcp: Tcp;
  readonly #context: NetworkContext;
  readonly #alarm: Alarm;
  #sent = 0;
  #unanswered = 0;

  constructor(tcp: Tcp, context: NetworkContext, stack: NetworkStack) {
    this.#tcp = tcp;
    this.#context = context;
    this.#alarm = new Alarm(context, stack, () => this.#probe());
    this.#wait();
  }

  stop(): void {
    this.#alarm.cancel();
  }

  #wait(): void {
    this.#alarm.set(this.#context.nowUs + backedOffUs(this.#tcp.timeoutUs, this.#sent));
  }

  #probe(): void {
    const tcp = this.#tcp;
    if (tcp.isGone) return;
    if (this.#unanswered >= unansweredMax) {
      tcp.giveUp();
      return;
    }
    this.#sent += 1;
    this.#wait();
    this.#unanswered = tcp.probe() ? 0 : this.#unanswered + 1;
  }
}

import { expect, test } from 'vitest';
import type { AnyProgram, Host } from '../../../protocols/host.ts';
import { counter, leasedSnowflake, ranges, snowflake, uuid } from '../../../protocols/ids/main.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import type { Role } from '../../../protocols/protocol.ts';
import { nodeLab } from '../../contract/node.ts';

test.each([snowflake, leasedSnowflake, ranges, counter, uuid])(
  'over TCP, $name generates unique ids across crashes',
  { timeout: 60_000 },
  async (protocol) => {
    const options = defaultsOf(protocol.options);
    const servers: Record<string, AnyProgram> = {};
    for (const { prefix, count, program } of Object.values<Role>(protocol.roles)) {
      for (let number = 1; number <= count; number++) {
        servers[`${prefix}${number}`] = program(options as never) as AnyProgram;
      }
    }
    const [first] = Object.keys(servers);
    await nodeLab().play(servers, async (host, control) => {
      const source = protocol.clients.ids(
        host as unknown as Host<never>,
        Object.keys(servers),
        options as never,
      );
      const generated: string[] = [];
      for (let round = 0; round < 200; round++) {
        generated.push(await source.generate());
        if (round % 50 !== 25) continue;
        control.kill(first!);
        control.restart(first!);
      }
      expect(new Set(generated).size).toBe(generated.length);
    });
  },
);

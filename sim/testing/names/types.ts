/** Scenarios whose names an editor checks and completes. Only those of a built-in protocol, or of a `Protocol` object, can all be known. */
import type { Option, OptionTable } from '../../../protocols/options.ts';
import type { Protocol } from '../../../protocols/protocol.ts';
import type { calledFunctions } from '../../engine/scenario/called-functions.ts';
import type { Check } from '../../engine/scenario/catalogue/content.ts';
import type { Arbitrary } from '../draws.ts';
import type { ScenarioValue, ScriptLine, WorkloadValue } from '../input.ts';
import type {
  OptionsByCheck,
  OptionsByObjectWorkload,
  OptionsByProtocol,
  OptionsByWorkload,
} from './generated.ts';

/** The name of a built-in protocol. */
export type ProtocolName = keyof OptionsByProtocol;
/** The name of a built-in workload. */
export type WorkloadName = keyof OptionsByWorkload;
/** The name of a built-in check. */
export type CheckName = keyof OptionsByCheck;

/** The name of a check, or a map from that name to its options. */
export type CheckEntry = CheckName | { readonly [Name in CheckName]?: OptionsByCheck[Name] };

/** Any text, but the editor still offers the names that come with it. */
type OtherName = string & {};

export type ProtocolChoice = string | Protocol;

/** A further type that only applies if the protocol may be anything, as in a variable of the type `ScenarioValue`. */
export type IfUnknown<Choice, Type> = string extends Choice ? NoInfer<Type> : never;

/** A module, a program, or a protocol with a planted bug. */
type Elsewhere = `${string}.${string}` | `zoo/${string}` | `maelstrom${string}`;

type Known<Choice> = string extends Choice
  ? Choice
  : Choice extends ProtocolName | Elsewhere | Protocol
    ? Choice
    : ProtocolName;

/** Of a variable that may hold several protocols, TypeScript only infers one. */
type AnyIfObject<Choice> = NoInfer<Choice extends Protocol ? Protocol : never>;

type Written<Given extends Option> = Given['type'] extends 'flag'
  ? boolean
  : Given['type'] extends 'integer'
    ? number
    : string | number;

type OptionsFor<Choice> = Choice extends ProtocolName
  ? OptionsByProtocol[Choice]
  : Choice extends { readonly options: infer Table extends OptionTable }
    ? string extends keyof Table
      ? ScenarioValue['options']
      : { readonly [Name in keyof Table]?: Written<Table[Name]> }
    : ScenarioValue['options'];

/** The keys that every workload has. */
interface Pace extends Pick<WorkloadValue, 'clients' | 'rate' | 'keys'> {}

type TypedWorkload =
  | { [Name in WorkloadName]: { readonly type: Name } & OptionsByWorkload[Name] }[WorkloadName]
  | ({ readonly type?: undefined } & OptionsByWorkload[WorkloadName]);

/** What the names of a scenario may be. A module can bring workloads and checks of its own. */
type NamesFor<Choice> = [Choice] extends [ProtocolName | Protocol]
  ? {
      workload: TypedWorkload & Pace & { readonly script?: readonly ScriptLine[] };
      check: CheckEntry | Check;
    }
  : {
      workload: WorkloadValue & { readonly type?: WorkloadName | OtherName };
      check: CheckName | OtherName | Exclude<NonNullable<ScenarioValue['checks']>[number], string>;
    };

/** The keys of a scenario other than `protocol`. */
type KeysFor<Choice> = Omit<ScenarioValue, 'protocol' | 'options' | 'workload' | 'checks'> & {
  readonly options?: OptionsFor<Choice>;
  readonly workload?: NamesFor<Choice>['workload'];
  readonly checks?: readonly NamesFor<Choice>['check'][];
};

/** A scenario as an object, with the keys of a scenario file. Paths are relative to the working directory. */
export type TypedScenario<Choice extends ProtocolChoice = string> = NoInfer<KeysFor<Choice>> & {
  /** The name of a built-in protocol, the path of a module, or a `Protocol` object. */
  readonly protocol?: Known<Choice> | AnyIfObject<Choice>;
};

/** A value in which anything, at any depth, may be replaced with an arbitrary of fast-check. */
export type WithArbitraries<T> = Arbitrary<T> | WithArbitraryParts<T>;
type WithArbitraryParts<T> = T extends string | Check | ((...parameters: never[]) => unknown)
  ? T
  : T extends readonly (infer Item)[]
    ? readonly WithArbitraries<Item>[]
    : T extends object
      ? { readonly [Key in keyof T]: WithArbitraries<T[Key]> }
      : T;

/** A `TypedScenario` in which any value may be an arbitrary. */
export type ArbitraryScenario<Choice extends ProtocolChoice = string> = NoInfer<
  WithArbitraryParts<KeysFor<Choice>>
> & {
  readonly protocol?: Known<Choice> | AnyIfObject<Choice> | Arbitrary<Known<Choice>>;
};

export type ObjectWorkloadName = keyof OptionsByObjectWorkload;

/** A workload that can drive objects: its name, or a `type` with options. */
export type ObjectWorkload<Name extends ObjectWorkloadName> =
  Name | ({ readonly type: Name } & Pace & NoInfer<OptionsByObjectWorkload[Name]>);

type MethodsOf<Name> = Name extends keyof typeof calledFunctions
  ? (typeof calledFunctions)[Name][number] | (Name extends 'kv' ? 'put' | 'cas' : never)
  : never;

type WithOneOf<Method> = Method extends string
  ? Readonly<Record<Method, (...args: never[]) => unknown>>
  : never;

/** A handle that has one of the methods which a workload calls. */
export type ServerOf<Name> = WithOneOf<MethodsOf<Name>>;

import type { ScenarioFault } from '../../../sim/scenario/scenario.ts';

type FaultOf<Type extends ScenarioFault['type']> = Extract<ScenarioFault, { readonly type: Type }>;

/** A fault that separates nodes. */
export type SeparatingFault = FaultOf<'partition' | 'one-way-cut' | 'pair-cut'>;

/** Describes each type of fault in one line. */
export type FaultTexts = {
  readonly [Type in ScenarioFault['type']]: (fault: FaultOf<Type>) => string;
};

export function faultText(fault: ScenarioFault, texts: FaultTexts): string {
  return (texts[fault.type] as (fault: ScenarioFault) => string)(fault);
}

/** What the replies to a failed probe prove about its member. */
import { isConclusive, type Accusation, type ProbeFailure } from '../members/accusation.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import type { Probe, ProbeHelper } from '../swim/probe.ts';
import { hasConclusiveAccusers } from '../swim/suspicion.ts';

/** True if enough helpers were refused after a close. They have waited for a reply by UDP. */
export function isCrashEvident(view: MembershipView, now: number, probe: Probe): boolean {
  if (!probe.followsClose || !probe.hasNack) return false;
  const refused = accusersOf(view, now, probe).filter(({ met }) => met === 'refused');
  return hasConclusiveAccusers(refused, view.suspicions.live);
}

/** This node, and the helpers that got a reply that the member does not run. */
export function accusersOf(
  view: MembershipView,
  now: number,
  probe: Probe,
): [Accusation, ...Accusation[]] {
  const own = { by: view.self.name, met: provenFailure(view, now, probe, probe.failure) };
  const helpers = probe.helpers.map(({ name, failure }) => {
    return { by: name, met: provenFailure(view, now, probe, failure) };
  });
  return [own, ...helpers.filter(({ met }) => isConclusive(met))];
}

/** True if a helper was refused, too, or there is none. */
export function isRefusalConfirmed(view: MembershipView, now: number, probe: Probe): boolean {
  const { helpers } = probe;
  const isRefused = ({ failure }: ProbeHelper): boolean =>
    isConclusive(provenFailure(view, now, probe, failure));
  return helpers.length === 0 || helpers.some(isRefused);
}

/** True if the known fault of an unsound node, this one or the target, explains the timeout. */
export function expectsTimeout(
  view: MembershipView,
  now: number,
  { hasNack, slot }: Probe,
): boolean {
  const isHeldDown = view.roster.isUnsound(slot) && view.suspicions.hasJustRefuted(slot, now);
  return isHeldDown || (!hasNack && view.isUnreliable(now));
}

/** Counts a refusal as a timeout if the port was perhaps never open, or a firewall refuses. */
export function provenFailure(
  view: MembershipView,
  now: number,
  probe: Probe,
  failure: ProbeFailure | undefined,
): ProbeFailure {
  const { config, roster } = view;
  if (failure === undefined || !config.refusal) return 'silence';
  if (failure !== 'refused') return failure;
  const streams = roster.info(probe.slot)?.streams;
  if (streams !== 'yes') return 'silence';
  return view.suspicions.isFirewallSuspected(now) ? 'silence' : failure;
}

/** True if others have already confirmed the failure, so that helpers would add nothing. */
export function isSettled({ suspicions }: MembershipView, probe: Probe): boolean {
  const { followsClose, slot } = probe;
  return !followsClose && suspicions.isPartitioned(slot) && suspicions.isConfirmed(slot);
}

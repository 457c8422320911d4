import { writeJson, writeLines } from '../../output.ts';
import { observedEventText, type ListChange } from '../../text/observed-event-text.ts';

/** Prints a change of a member list with its time, as a line or as JSON. */
export function writeObservedEvent(event: ListChange, isJson: boolean): void {
  if (isJson) {
    const error = event.type === 'unreachable' ? { error: event.error.message } : {};
    writeJson({ at: new Date().toISOString(), ...event, ...error });
    return;
  }
  writeLines([`${new Date().toLocaleTimeString('en-GB')}  ${observedEventText(event)}`]);
}

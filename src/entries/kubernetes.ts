export { kubernetesReferee, type KubernetesRefereeOptions } from '../live/kubernetes/referee.ts';

// Lets a program's declarations name the types of these paths without importing them.
export type {} from './hearsay.ts';

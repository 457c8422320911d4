export { kubernetesReferee, type KubernetesRefereeOptions } from '../live/kubernetes/referee.ts';

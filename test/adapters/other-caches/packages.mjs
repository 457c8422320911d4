// Lets tests and benchmarks import the packages of this folder.
export const load = (name) => import(name);

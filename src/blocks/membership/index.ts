export * from './accusation.ts';
export * from './member-info.ts';
export * from './merge-order.ts';
export * from './member-interner.ts';
export * from './member-table.ts';
export * from './quality.ts';

export * from '../../admin/cluster/snapshot.ts';

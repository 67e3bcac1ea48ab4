export { isBareRepository, isRepositoryAddress } from '#teach/class/submissions/clone-repository';

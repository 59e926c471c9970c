package dev.kvorum.raft;

/// Builds the rules of a test, from plain Raft.
final class RulesBuilder {
  private boolean checkQuorum;
  private boolean preVote;
  private ReadOnlyOption readOnlyOption = ReadOnlyOption.SAFE;
  private boolean asyncStorageWrites;
  private boolean disableProposalForwarding;
  private boolean disableConfChangeValidation;
  private boolean stepDownOnRemoval;

  RulesBuilder withCheckQuorum(boolean value) {
    checkQuorum = value;
    return this;
  }

  RulesBuilder withPreVote(boolean value) {
    preVote = value;
    return this;
  }

  RulesBuilder withReadOnlyOption(ReadOnlyOption value) {
    readOnlyOption = value;
    return this;
  }

  RulesBuilder withAsyncStorageWrites(boolean value) {
    asyncStorageWrites = value;
    return this;
  }

  RulesBuilder withDisableProposalForwarding(boolean value) {
    disableProposalForwarding = value;
    return this;
  }

  RulesBuilder withDisableConfChangeValidation(boolean value) {
    disableConfChangeValidation = value;
    return this;
  }

  RulesBuilder withStepDownOnRemoval(boolean value) {
    stepDownOnRemoval = value;
    return this;
  }

  RaftConfig.Rules build() {
    return new RaftConfig.Rules(
        checkQuorum, preVote, readOnlyOption, asyncStorageWrites, disableProposalForwarding,
        disableConfChangeValidation, stepDownOnRemoval);
  }
}

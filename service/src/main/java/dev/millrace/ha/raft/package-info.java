/**
 * Leader election among several instances. {@code RaftLeadership} implements the engine's {@code
 * Leadership} interface. The instances register in the checkpoint database ({@code Roster}). {@code
 * GroupFormation} decides which of them form the Raft group, and when a member is replaced. {@code
 * RaftNode} takes part in the group's elections, and the winner gets an {@code ElectedLead}.
 */
package dev.millrace.ha.raft;

/// What a read waits for: the [ReadIndex], the memory of its response ([AnswerMemory]) and a worker.
@NullMarked
package dev.kvorum.member.read;

import org.jspecify.annotations.NullMarked;

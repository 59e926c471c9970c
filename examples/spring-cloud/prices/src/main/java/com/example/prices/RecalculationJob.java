package com.example.prices;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/// Runs only on the leader. The methods are synchronized, so the leader does not resign during a run.
@Component
class RecalculationJob {
  private static final Logger LOG = LoggerFactory.getLogger(RecalculationJob.class);

  private boolean isLeader;

  @EventListener
  synchronized void onElection(AbstractLeaderEvent event) {
    isLeader = event instanceof OnGrantedEvent;
  }

  @Scheduled(fixedDelayString = "${recalculation.pause:5s}")
  synchronized void run() throws InterruptedException {
    if (isLeader) {
      LOG.info("Recalculation begins");
      Thread.sleep(500); // stands for the work
      LOG.info("Recalculation ends");
    }
  }
}

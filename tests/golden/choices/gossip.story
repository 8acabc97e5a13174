     0.000 s  Line 1 of server14 is unavailable.
     1.000 s  ws55 submits job 1 to server16, a fax for fax57 (a).
     1.000 s  ws56 submits job 2 to server17, a fax for fax57 (a).
     4.570 s  ws55 submits job 3 to server16, a fax for fax57 (a).
     4.570 s  ws56 submits job 4 to server17, a fax for fax57 (a).
     4.571 s  server16 accepts job 1.
     4.571 s  server17 accepts job 2.
     8.140 s  ws55 submits job 5 to server16, a fax for fax57 (a).
     8.141 s  server16 accepts job 3.
     8.141 s  server17 accepts job 4.
     9.926 s  server16 accepts job 5.
    26.551 s  server16 starts sending job 1 to fax57 (k).
    26.551 s  server17 starts sending job 2 to fax57 (k).
    34.763 s  server16 starts sending job 3 to fax57 (k).
    34.763 s  server17 starts sending job 4 to fax57 (k).
    42.974 s  server16 starts sending job 5 to fax57 (k).
    70.000 s  pc52 submits job 6 to server14, a fax for fax57 (a).
    70.447 s  server14 accepts job 6.
    70.448 s  server14 finds no idle line for job 6 and asks server16 (i, round 1).
    70.452 s  server16 reserves disk space and a line for server14's job 6.
    70.452 s  server16 has 3 idle lines and offers server14 a line for job 6 (j).
    72.508 s  server14 hands job 6 over to server16 via the LAN (k).
    72.544 s  server16 confirms to server14 that it has job 6 on disk (d).
    73.110 s  Page 1 of job 1 is confirmed at server16.
    73.110 s  Page 1 of job 2 is confirmed at server17.
    81.321 s  Page 1 of job 3 is confirmed at server16.
    81.321 s  Page 1 of job 4 is confirmed at server17.
    85.000 s  pc52 submits job 7 to server14, a fax for fax57 (a).
    85.447 s  server14 accepts job 7.
    85.448 s  server14 finds no idle line for job 7 and asks server15 (i, round 2).
    85.549 s  server15 reserves disk space and a line for server14's job 7.
    85.549 s  server15 has 2 idle lines and offers server14 a line for job 7 (j).
    86.312 s  server16 starts sending job 6 to fax57 (k).
    87.603 s  server14 hands job 7 over to server15 via the LAN (k).
    87.636 s  server15 confirms to server14 that it has job 7 on disk (d).
    89.533 s  Page 1 of job 5 is confirmed at server16.
   100.000 s  pc52 submits job 8 to server14, a fax for fax57 (a).
   100.447 s  server14 accepts job 8.
   100.448 s  server14 finds no idle line for job 8 and asks server16 (i, round 3).
   100.452 s  server16 reserves disk space and a line for server14's job 8.
   100.452 s  server16 has 2 idle lines and offers server14 a line for job 8 (j).
   101.404 s  server15 starts sending job 7 to fax57 (k).
   102.508 s  server14 hands job 8 over to server16 via the LAN (k).
   102.544 s  server16 confirms to server14 that it has job 8 on disk (d).
   103.456 s  Page 1 of job 6 is confirmed at server16.
   116.312 s  server16 starts sending job 8 to fax57 (k).
   118.548 s  Page 1 of job 7 is confirmed at server15.
   120.819 s  Page 2 of job 1 is confirmed at server16.
   120.819 s  Page 2 of job 2 is confirmed at server17.
   121.750 s  Page 2 of job 6 is confirmed at server16.
   121.750 s  Job 6 is delivered after 51.8 s.
   124.078 s  server16 tells server14 that job 6 has been sent (m).
   124.081 s  server14 acknowledges server16's message about job 6 (y).
   124.081 s  server14 tells pc52 that job 6 has been sent (m).
   129.030 s  Page 2 of job 3 is confirmed at server16.
   129.030 s  Page 2 of job 4 is confirmed at server17.
   133.456 s  Page 1 of job 8 is confirmed at server16.
   136.842 s  Page 2 of job 7 is confirmed at server15.
   136.842 s  Job 7 is delivered after 51.8 s.
   137.242 s  Page 2 of job 5 is confirmed at server16.
   139.170 s  server15 tells server14 that job 7 has been sent (m).
   139.171 s  server14 acknowledges server15's message about job 7 (y).
   139.171 s  server14 tells pc52 that job 7 has been sent (m).
   151.750 s  Page 2 of job 8 is confirmed at server16.
   151.750 s  Job 8 is delivered after 51.8 s.
   154.078 s  server16 tells server14 that job 8 has been sent (m).
   154.081 s  server14 acknowledges server16's message about job 8 (y).
   154.081 s  server14 tells pc52 that job 8 has been sent (m).
   168.528 s  Page 3 of job 1 is confirmed at server16.
   168.528 s  Page 3 of job 2 is confirmed at server17.
   176.739 s  Page 3 of job 3 is confirmed at server16.
   176.739 s  Page 3 of job 4 is confirmed at server17.
   184.951 s  Page 3 of job 5 is confirmed at server16.
   216.236 s  Page 4 of job 1 is confirmed at server16.
   216.236 s  Page 4 of job 2 is confirmed at server17.
   224.448 s  Page 4 of job 3 is confirmed at server16.
   224.448 s  Page 4 of job 4 is confirmed at server17.
   232.659 s  Page 4 of job 5 is confirmed at server16.
   263.945 s  Page 5 of job 1 is confirmed at server16.
   263.945 s  Page 5 of job 2 is confirmed at server17.
   272.157 s  Page 5 of job 3 is confirmed at server16.
   272.157 s  Page 5 of job 4 is confirmed at server17.
   280.368 s  Page 5 of job 5 is confirmed at server16.
   311.654 s  Page 6 of job 1 is confirmed at server16.
   311.654 s  Page 6 of job 2 is confirmed at server17.
   319.866 s  Page 6 of job 3 is confirmed at server16.
   319.866 s  Page 6 of job 4 is confirmed at server17.
   328.077 s  Page 6 of job 5 is confirmed at server16.
   359.363 s  Page 7 of job 1 is confirmed at server16.
   359.363 s  Page 7 of job 2 is confirmed at server17.
   360.000 s  Job 1 is still in flight when the run ends.
   360.000 s  Job 2 is still in flight when the run ends.
   360.000 s  Job 3 is still in flight when the run ends.
   360.000 s  Job 4 is still in flight when the run ends.
   360.000 s  Job 5 is still in flight when the run ends.
